import{b as r,c as m,d as p,e as t,f as e}from"./chunk-L4L6SCYJ.js";import"./chunk-4NHERD6F.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
