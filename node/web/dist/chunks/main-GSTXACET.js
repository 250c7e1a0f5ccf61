import"./chunk-QXMFK3Z5.js";
