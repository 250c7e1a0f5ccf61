import{a as r,b as m}from"./chunk-3ZC65NYU.js";import"./chunk-G56INPY7.js";import"./chunk-D7ANPZIY.js";import"./chunk-HUVV3AOH.js";export{m as Audit,r as search};
