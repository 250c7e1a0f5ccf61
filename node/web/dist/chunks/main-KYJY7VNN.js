import"./chunk-IKM7RKI4.js";
