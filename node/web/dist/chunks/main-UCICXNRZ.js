import"./chunk-YDHEU5MG.js";
