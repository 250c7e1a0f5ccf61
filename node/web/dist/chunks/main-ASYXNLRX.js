import"./chunk-ZERG5XHF.js";
