import{a as r,b as m}from"./chunk-V7E4D6AN.js";import"./chunk-LTGYZV2E.js";import"./chunk-26ZJM6OS.js";import"./chunk-UVEGRQJW.js";import"./chunk-75UQOYBH.js";export{m as Audit,r as search};
