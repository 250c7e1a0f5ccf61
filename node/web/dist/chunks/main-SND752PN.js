import"./chunk-72A7O6VA.js";
