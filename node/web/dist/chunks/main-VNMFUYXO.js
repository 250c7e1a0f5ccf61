import"./chunk-QOLO3CS4.js";
