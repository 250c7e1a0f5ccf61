import"./chunk-F547QZ4V.js";
