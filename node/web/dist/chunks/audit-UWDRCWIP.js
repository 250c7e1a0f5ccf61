import{a as r,b as m}from"./chunk-NIA4AA5Y.js";import"./chunk-WUUKXEUG.js";import"./chunk-N7FUSMSJ.js";export{m as Audit,r as search};
