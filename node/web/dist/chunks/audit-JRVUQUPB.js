import{a as r,b as m}from"./chunk-W3PKZESD.js";import"./chunk-DABZAKKC.js";import"./chunk-GIMRJWZY.js";import"./chunk-SFRBRGXI.js";import"./chunk-KCYB3WH6.js";export{m as Audit,r as search};
