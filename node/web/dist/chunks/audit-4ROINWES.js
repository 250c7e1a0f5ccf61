import{a as r,b as m}from"./chunk-Q3C4H7TQ.js";import"./chunk-TSOLHJXQ.js";import"./chunk-YC3MJHYJ.js";export{m as Audit,r as search};
