import"./chunk-IPKVDOMX.js";
