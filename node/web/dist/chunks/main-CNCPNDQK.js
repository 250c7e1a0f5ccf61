import"./chunk-PZBUULXK.js";
