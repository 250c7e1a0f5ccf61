import"./chunk-JDAUZHSH.js";
