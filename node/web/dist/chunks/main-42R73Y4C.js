import"./chunk-SCBGJWTE.js";
