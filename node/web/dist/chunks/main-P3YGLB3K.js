import"./chunk-PEXUHILV.js";
