import{a as r,b as m}from"./chunk-PTPEBUHT.js";import"./chunk-OKLUPI3U.js";import"./chunk-3K5XFMDZ.js";import"./chunk-W5XVTQZ6.js";import"./chunk-PEXUHILV.js";export{m as Audit,r as search};
