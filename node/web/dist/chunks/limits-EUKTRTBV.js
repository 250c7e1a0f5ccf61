import{b as r,c as m,d as p,e as t,f as e}from"./chunk-LYL6ANVM.js";import"./chunk-IHFJD2X2.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
