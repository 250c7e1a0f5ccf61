import"./chunk-GP7PYHRR.js";
