import"./chunk-HLTTCW2N.js";
