import"./chunk-PMGR4MW6.js";
