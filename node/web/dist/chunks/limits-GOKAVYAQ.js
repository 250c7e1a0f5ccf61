import{b as r,c as m,d as p,e as t,f as e}from"./chunk-PY3UURKL.js";import"./chunk-3B5V2775.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
