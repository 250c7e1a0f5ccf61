import"./chunk-MH3WRS3N.js";
