import{a as r,b as m}from"./chunk-R4IO6XA4.js";import"./chunk-RXD4RM67.js";import"./chunk-RHYVKHGH.js";import"./chunk-QZUGYN53.js";import"./chunk-FDP4WJMX.js";export{m as Audit,r as search};
