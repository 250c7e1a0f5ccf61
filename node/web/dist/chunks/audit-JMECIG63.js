import{a as r,b as m}from"./chunk-PG4ZDQVF.js";import"./chunk-SMW4IGTZ.js";import"./chunk-OJESNB66.js";import"./chunk-OIPIJQXC.js";export{m as Audit,r as search};
