import{b as r,c as m,d as p,e as t,f as e}from"./chunk-U7ZE7CAM.js";import"./chunk-5FFU3KS5.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
