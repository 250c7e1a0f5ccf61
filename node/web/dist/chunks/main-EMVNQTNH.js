import"./chunk-KCYB3WH6.js";
