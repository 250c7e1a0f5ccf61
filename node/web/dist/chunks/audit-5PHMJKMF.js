import{a as r,b as m}from"./chunk-62W4WUAP.js";import"./chunk-YVHG6RKP.js";import"./chunk-TGPCK44Y.js";import"./chunk-TZ6PMHF2.js";import"./chunk-LEF6XHYK.js";export{m as Audit,r as search};
