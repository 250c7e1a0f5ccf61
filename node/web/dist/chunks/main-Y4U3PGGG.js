import"./chunk-APM343L2.js";
