import"./chunk-JRBGMBPP.js";
