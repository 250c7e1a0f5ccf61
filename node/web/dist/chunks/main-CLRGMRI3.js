import"./chunk-PSDYJ6DB.js";
