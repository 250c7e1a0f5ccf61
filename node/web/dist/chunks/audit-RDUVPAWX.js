import{a as r,b as m}from"./chunk-4UO45MGU.js";import"./chunk-TXWKEMMB.js";import"./chunk-L3T26VGA.js";import"./chunk-TFIOAESI.js";import"./chunk-DQBB65MI.js";export{m as Audit,r as search};
