import"./chunk-6MCEFXNS.js";
