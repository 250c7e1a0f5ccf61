import"./chunk-WHMC3MGD.js";
