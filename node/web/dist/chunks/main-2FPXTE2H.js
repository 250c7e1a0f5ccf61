import"./chunk-H7UL46ZM.js";
