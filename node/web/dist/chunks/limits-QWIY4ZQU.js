import{b as r,c as m,d as p,e as t,f as e}from"./chunk-ZIZYO7KB.js";import"./chunk-72A7O6VA.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
