import"./chunk-IHFJD2X2.js";
